import{a as r,b as m}from"./chunk-PHRIEH2P.js";import"./chunk-MBNONTTL.js";import"./chunk-7PSCLD2T.js";export{m as Audit,r as search};
