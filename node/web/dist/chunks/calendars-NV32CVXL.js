import{b as r,c as m}from"./chunk-V3R2IM4J.js";import"./chunk-AKHEI2ZZ.js";import"./chunk-BVBO3SNP.js";export{r as Calendars,m as closedWords};
