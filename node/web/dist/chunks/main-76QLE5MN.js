import"./chunk-LEF6XHYK.js";
