import"./chunk-2SP4D3Z5.js";
