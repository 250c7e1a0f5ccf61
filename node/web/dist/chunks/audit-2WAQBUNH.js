import{a as r,b as m}from"./chunk-UGH64QS2.js";import"./chunk-MCVXLNT2.js";import"./chunk-LVMFD46N.js";import"./chunk-YIFWWCYP.js";import"./chunk-M4XXTFEK.js";export{m as Audit,r as search};
