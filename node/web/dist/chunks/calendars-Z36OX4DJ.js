import{b as r,c as m}from"./chunk-QMU2NNVS.js";import"./chunk-ZD4IDZI5.js";import"./chunk-MARRB5DK.js";export{r as Calendars,m as closedWords};
