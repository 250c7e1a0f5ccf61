import"./chunk-YKKJJYQV.js";
