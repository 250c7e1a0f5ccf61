import os

import grpc

channel = grpc.insecure_channel(os.environ["GRPC_ADDRESS"])


def work(n, fail):
    method = channel.unary_unary("/shop/Missing" if fail else "/shop/Echo")
    try:
        return method(f"order {n}".encode()).decode()
    except grpc.RpcError as error:
        raise RuntimeError(error.code().name) from error  # the error's own text has the time in it
