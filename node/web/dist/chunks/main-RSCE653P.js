import"./chunk-36DOCH5T.js";
