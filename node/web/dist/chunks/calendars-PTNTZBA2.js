import{b as r,c as m}from"./chunk-WRGNW6MD.js";import"./chunk-CVN7MCGV.js";import"./chunk-2SKS7CKL.js";export{r as Calendars,m as closedWords};
