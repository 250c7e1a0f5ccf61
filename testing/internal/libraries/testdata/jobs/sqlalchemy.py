import os

from sqlalchemy import create_engine, select
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, scoped_session, sessionmaker

session = scoped_session(sessionmaker(create_engine(os.environ["DATABASE_URL"])))


class Base(DeclarativeBase):
    pass


class Order(Base):
    __tablename__ = "orders"
    library: Mapped[str] = mapped_column(primary_key=True)
    n: Mapped["int"] = mapped_column(primary_key=True)


def work(n, fail):
    session.add(Order(library="sqlalchemy", n=n))
    if fail:
        session.scalars(select(Order).filter_by(n=-1)).one()

    numbers = session.scalars(select(Order.n).filter_by(library="sqlalchemy").order_by(Order.n)).all()
    session.commit()
    return numbers
