import{i as r,j as m}from"./chunk-YJWKJL7J.js";import"./chunk-HKIO5Y6Y.js";import"./chunk-MBNONTTL.js";import"./chunk-7PSCLD2T.js";export{r as Rules,m as counted};
