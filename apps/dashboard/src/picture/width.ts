import { useEffect, useRef, useState } from 'preact/hooks';

/** Tracks an element's width. Returns the `ref` to attach to the element, and its width in pixels. */
export function useWidth(): [{ readonly current: HTMLElement | null }, number] {
  const ref = useRef<HTMLElement>(null);
  const [width, setWidth] = useState(0);
  useEffect(() => {
    if (ref.current === null) return undefined;
    const observer = new ResizeObserver(([entry]) => setWidth(Math.round(entry?.contentRect.width ?? 0)));
    observer.observe(ref.current);
    return () => observer.disconnect();
  }, []);
  return [ref, width];
}
