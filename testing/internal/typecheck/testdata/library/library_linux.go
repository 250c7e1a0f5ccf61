package library

func stop() {}
