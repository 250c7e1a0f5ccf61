import"./chunk-MAHQNNBC.js";
