import{i as r,j as m}from"./chunk-ZGF2DHES.js";import"./chunk-QCCJNYGK.js";import"./chunk-S4EDHN4N.js";import"./chunk-IV7NIKKH.js";export{r as Rules,m as counted};
