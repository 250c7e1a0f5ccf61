import"./chunk-6W7IRKPV.js";
