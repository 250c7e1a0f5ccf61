import"./chunk-IV7NIKKH.js";
