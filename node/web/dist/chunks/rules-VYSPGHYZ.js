import{i as r,j as m}from"./chunk-S5ZWSK5W.js";import"./chunk-OFLWVRXL.js";import"./chunk-Q4EN3JVW.js";import"./chunk-H6HF7ANX.js";export{r as Rules,m as counted};
