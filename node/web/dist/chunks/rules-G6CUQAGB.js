import{i as r,j as m}from"./chunk-7UFHOATB.js";import"./chunk-NWQN4G2X.js";import"./chunk-RWM2G7RP.js";import"./chunk-7WGUTGJW.js";export{r as Rules,m as counted};
