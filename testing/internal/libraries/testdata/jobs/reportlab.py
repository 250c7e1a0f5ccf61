import hashlib
from pathlib import Path

from reportlab.lib.styles import getSampleStyleSheet
from reportlab.platypus import Paragraph, SimpleDocTemplate, Table

styles = getSampleStyleSheet()


def work(n, fail):
    title = Paragraph(f"Invoice {n}", styles["Missing" if fail else "Title"])
    SimpleDocTemplate("invoice.pdf", invariant=True).build([title, Table([["Tea", n]])])
    return hashlib.sha256(Path("invoice.pdf").read_bytes()).hexdigest()
