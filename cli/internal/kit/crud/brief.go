package crud

const briefField = "brief"
