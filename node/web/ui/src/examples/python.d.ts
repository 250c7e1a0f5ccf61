// build.mjs imports a Python file as its text.
declare module "*.py" {
  const code: string
  export default code
}
