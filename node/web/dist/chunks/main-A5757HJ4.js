import"./chunk-S36ZYSVY.js";
