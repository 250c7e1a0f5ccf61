import{b as r,c as m}from"./chunk-BSLMITVB.js";import"./chunk-JOBU7RZH.js";import"./chunk-7ZS5MDRL.js";export{r as Calendars,m as closedWords};
