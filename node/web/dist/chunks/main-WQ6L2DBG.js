import"./chunk-H7NKJQBE.js";
