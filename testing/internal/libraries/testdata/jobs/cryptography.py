from cryptography.fernet import Fernet

cipher = Fernet(Fernet.generate_key())


def work(n, fail):
    token = cipher.encrypt(f"card {n}".encode())
    return cipher.decrypt(token[:-8] if fail else token).decode()
