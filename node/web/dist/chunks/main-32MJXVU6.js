import"./chunk-5544GGZ3.js";
