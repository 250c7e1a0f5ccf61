import hashlib
from pathlib import Path

from PIL import Image, ImageDraw, ImageFont

font = ImageFont.load_default(40)


def work(n, fail):
    photo = Image.new("RGB", (1600, 1200), "navy")
    ImageDraw.Draw(photo).text((10, 10), f"Order {n}", font=font)
    photo.save("photo.jpg")
    if fail:
        Path("photo.jpg").write_text("not found")

    thumbnail = Image.open("photo.jpg")
    thumbnail.thumbnail((160, 160))
    return hashlib.sha256(thumbnail.tobytes()).hexdigest()
