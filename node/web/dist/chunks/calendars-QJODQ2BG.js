import{b as r,c as m}from"./chunk-SJKZPSKU.js";import"./chunk-7NDQPCBQ.js";import"./chunk-CBY73MRB.js";export{r as Calendars,m as closedWords};
