import{b as r,c as m}from"./chunk-QH3RXRZP.js";import"./chunk-SCSXBLQT.js";import"./chunk-4NHERD6F.js";export{r as Calendars,m as closedWords};
