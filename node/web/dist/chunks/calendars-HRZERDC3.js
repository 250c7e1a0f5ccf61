import{b as r,c as m}from"./chunk-KODPUYKJ.js";import"./chunk-K2EQXW6X.js";import"./chunk-EDSO6CUV.js";export{r as Calendars,m as closedWords};
