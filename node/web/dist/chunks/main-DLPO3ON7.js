import"./chunk-H6HF7ANX.js";
