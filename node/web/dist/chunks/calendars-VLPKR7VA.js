import{b as r,c as m}from"./chunk-HJVG2FR2.js";import"./chunk-IOFWXCIY.js";import"./chunk-QOLO3CS4.js";export{r as Calendars,m as closedWords};
