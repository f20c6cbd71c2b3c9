"""Save a part of a page as a small picture for the manual."""

import io

from PIL import Image

MARGIN = 2
COLOURS = 256


def box_of(part):
    """Return an element's rectangle. There is none at the moment when a live page replaces it."""
    return part.bounding_box() or part.bounding_box()


def save_picture(path, *parts):
    """Save the smallest rectangle that holds these elements of one page, with a margin."""
    page = parts[0].page
    # Otherwise the button that was pressed last would look different from its neighbours.
    page.mouse.move(0, 0)
    boxes = [box_of(part) for part in parts]
    left = max(min(box["x"] for box in boxes) - MARGIN, 0)
    top = max(min(box["y"] for box in boxes) - MARGIN, 0)
    right = max(box["x"] + box["width"] for box in boxes) + MARGIN
    bottom = max(box["y"] + box["height"] for box in boxes) + MARGIN
    area = {"x": left, "y": top, "width": right - left, "height": bottom - top}

    picture = Image.open(io.BytesIO(page.screenshot(clip=area, animations="disabled"))).convert("RGB")
    # The default method spends the palette on the greys of the letters, and loses small coloured marks.
    small = picture.quantize(COLOURS, method=Image.Quantize.MAXCOVERAGE, kmeans=1, dither=Image.Dither.NONE)
    small.save(path, optimize=True)
