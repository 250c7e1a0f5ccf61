import"./chunk-H5D5BFF6.js";
