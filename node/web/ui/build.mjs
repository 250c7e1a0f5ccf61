// Builds the web UI into ../dist, which is committed and embedded in the program. DESIGN.md explains the files.
import { build } from "esbuild"
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"

const dist = "../dist/"
const common = { bundle: true, minify: true, format: "esm", target: "es2022", legalComments: "none", logLevel: "warning" }

/** Makes each page import main.tsx. Otherwise esbuild cuts the code that is always loaded into dozens of chunks. */
const pagesImportMain = {
  name: "pages-import-main",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) =>
      kind === "dynamic-import" ? { namespace: "page", path: basename(path), pluginData: join(resolveDir, path) } : undefined)
    onLoad({ namespace: "page", filter: /./ }, ({ pluginData }) =>
      ({ contents: `import "./main"; export * from ${JSON.stringify(pluginData)}`, resolveDir: "src" }))
  },
}

const { outputFiles, metafile } = await build({
  ...common,
  entryPoints: ["src/main.tsx"],
  outdir: dist + "chunks",
  entryNames: "[name]-[hash]",
  splitting: true,
  loader: { ".py": "text" },
  plugins: [pagesImportMain],
  metafile: true,
  write: false,
  // The automatic runtime repeats "children:" in each element, which costs 2 kB after compression.
  tsconfigRaw: { compilerOptions: { jsx: "react", jsxFactory: "createElement", jsxFragmentFactory: "Fragment" } },
  inject: ["preact"],
})

rmSync(dist, { recursive: true, force: true })
mkdirSync(dist + "chunks", { recursive: true })
for (const { path, text } of outputFiles) writeFileSync(path, text.replaceAll('import("./', 'importChunk("'))

// esbuild lists all chunks that an entry needs among its imports, also the indirect ones.
const entries = Object.entries(metafile.outputs).filter(([, output]) => output.entryPoint)
const importsOf = output => output.imports.filter(({ kind }) => kind === "import-statement").map(({ path }) => basename(path))
const [main] = entries.find(([, output]) => output.entryPoint === "src/main.tsx")
const manifest = { main: basename(main), imports: Object.fromEntries(entries.map(([path, output]) => [basename(path), importsOf(output)])) }

await Promise.all([
  build({ ...common, outdir: dist, entryPoints: { app: "src/loader.ts" }, define: { MANIFEST: JSON.stringify(manifest) } }),
  build({ ...common, outdir: dist, entryPoints: { editor: "src/editor.ts", style: "src/style.css" } }),
])
for (const file of ["index.html", "icon.svg"]) copyFileSync("src/" + file, dist + file)
